<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
    "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Only what no other tool checks: the size of files, methods and parameter lists, decisions by our own text, lines joined without escaping, and missing Javadoc (docs/adr/0001). -->
<module name="Checker">
  <!-- Matches a file with a 401st line of code. Comments, imports and blank lines do not count. -->
  <module name="RegexpMultiline">
    <property name="format" value="\A(?:(?:[ \t]*+(?:(?:/\*|\*|//|import )[^\n]*+)?\r?\n)*+[^\n]*+\n){401}+"/>
    <property name="message" value="The file has more than 400 lines of code. Split it by job."/>
  </module>
  <module name="RegexpMultiline">
    <property name="id" value="ownText"/>
    <property name="format" value="\b(?:describe|message|remedy|detail|reason|saw|why|summary|subject\(\)\s*\.text)\(\)\s*\.(?:startsWith|endsWith|contains|matches|indexOf|lastIndexOf|split)\("/>
    <property name="message" value="This decides by our own text, which a rewording would change. Give the value a field instead."/>
  </module>
  <!-- The refusals of a client audit hold the messages of Kafka. AdminErrors only avoids printing a diagnosis twice. -->
  <module name="SuppressionSingleFilter">
    <property name="id" value="ownText"/>
    <property name="files" value="[\\/](client[\\/]Refusals|AdminErrors)\.java"/>
  </module>
  <module name="RegexpMultiline">
    <property name="id" value="joinedLines"/>
    <property name="format" value="\b(?:String\.join|joining)\(\s*(?:&quot;\\n|System\.lineSeparator)"/>
    <property name="message" value="A name in these lines could add a line or control a terminal. Join text for people with Lines."/>
  </module>
  <!-- These write or parse files or stored values, not text for people. The testkit shares no code with the library, and its users choose all names. -->
  <module name="SuppressionSingleFilter">
    <property name="id" value="joinedLines"/>
    <property name="files" value="[\\/](io[\\/]quorate[\\/](testkit|deploy)[\\/].*|Lines|BatchText|CommandRunner|CorrectedMigration|EnvFile|LaterConsent|PropertiesEntry|PropertiesLines)\.java"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="checks" value="Javadoc|RecordComponentNumber"/>
    <property name="files" value="[\\/](internal|examples)[\\/]"/>
  </module>
  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="60"/>
    </module>
    <module name="ParameterNumber">
      <property name="max" value="5"/>
      <property name="tokens" value="METHOD_DEF, CTOR_DEF"/>
      <property name="ignoreOverriddenMethods" value="true"/>
    </module>
    <!-- A constructor that only wires internal parts together needs no parameter object. -->
    <module name="SuppressionXpathSingleFilter">
      <property name="checks" value="ParameterNumber"/>
      <property name="query" value="//CTOR_DEF[not(./MODIFIERS/LITERAL_PUBLIC)]/IDENT"/>
    </module>
    <module name="MissingJavadocType">
      <property name="scope" value="protected"/>
    </module>
    <module name="MissingJavadocMethod">
      <property name="scope" value="protected"/>
    </module>
    <module name="JavadocMethod">
      <property name="accessModifiers" value="public, protected"/>
      <property name="tokens" value="METHOD_DEF, CTOR_DEF"/>
      <property name="allowInlineReturn" value="true"/>
    </module>
    <module name="RecordComponentNumber">
      <property name="max" value="8"/>
      <property name="accessModifiers" value="public"/>
    </module>
  </module>
</module>
