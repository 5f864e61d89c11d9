namespace Keelson.Compatibility.Transcripts;

/// <summary>One step of a script of command lines (testdata/*.txt).</summary>
internal abstract record ScriptStep(string Line)
{
    /// <summary><c>$ args</c> runs etcdctl, <c>% args</c> etcdutl; lines after <c>| </c> are its input.</summary>
    internal sealed record Run(string Line, bool Offline, IReadOnlyList<string> Arguments, string Input)
        : ScriptStep(Line);

    /// <summary><c>start name args</c>: runs etcdctl in the background, with open standard input.</summary>
    internal sealed record Start(string Line, string Name, IReadOnlyList<string> Arguments, string Input)
        : ScriptStep(Line);

    /// <summary><c>await name lines</c>: waits until the background command has printed so many lines.</summary>
    internal sealed record Await(string Line, string Name, int Lines) : ScriptStep(Line);

    /// <summary><c>until text args</c>: runs a watch until it has printed the text, and shows nothing.</summary>
    internal sealed record Until(string Line, string Text, IReadOnlyList<string> Arguments) : ScriptStep(Line);

    /// <summary><c>end name</c>: kills the background command and records its output.</summary>
    internal sealed record End(string Line, string Name) : ScriptStep(Line);
}
