using System.Text.RegularExpressions;
using Keelson.Compatibility.Transcripts;

namespace Keelson.Compatibility.Kubectl;

/// <summary>
/// Runs a script with one version of kubectl in its own namespace, and records what a user would see.
/// </summary>
internal sealed partial class KubectlRun : ScriptPlayer
{
    private readonly string _program;
    private readonly Dictionary<string, string> _environment;

    public KubectlRun(string program, ApiServerProcess server, string space)
    {
        _program = program;
        string context = Path.Combine(Folder, "context.kubeconfig");
        File.WriteAllText(
            context,
            $$"""
            {"apiVersion":"v1","kind":"Config","current-context":"script","contexts":[
              {"name":"script","context":{"cluster":"keelson","user":"admin","namespace":"{{space}}"} }]}
            """);
        _environment = new Dictionary<string, string>
        {
            ["KUBECONFIG"] = $"{context}:{server.Kubeconfig}",
            // kubectl caches discovery in the home directory.
            ["HOME"] = Folder,
            ["TMPDIR"] = Folder,
            // The step's input is applied as edit to the text.
            ["KUBE_EDITOR"] = "sed -i -f /dev/stdin",
            ["KUBECTL_EXTERNAL_DIFF"] = "diff -N -r",
        };
        server.Kubectl("create", "namespace", space);
    }

    protected override (string Program, IReadOnlyDictionary<string, string>? Environment) Find(bool isOffline) =>
        (_program, _environment);

    /// <summary>
    /// "{name}" is replaced by the last word that the background command printed, such as a proxy's address.
    /// </summary>
    protected override string Fill(string text) => Background.Aggregate(
        text,
        static (filled, one) => filled.Replace(
            $"{{{one.Key}}}", one.Value.Output.TrimEnd().Split(' ')[^1], StringComparison.Ordinal));

    protected override string Normalize(string text)
    {
        text = text.Replace(Folder, "<home>", StringComparison.Ordinal)
            // The name of the edited file contains the program's name.
            .Replace($"{Path.GetFileName(_program)}-edit", "kubectl-edit", StringComparison.Ordinal)
            // The same line as older and newer versions of kubectl write it.
            .Replace("ConfigMapOptional:       <nil>", "Optional:                false", StringComparison.Ordinal);
        text = Uid().Replace(text, "<uid>");
        text = Fingerprint().Replace(text, "<fingerprint>");
        text = Token().Replace(text, "<token>");
        text = RandomSuffix().Replace(text, "<chance>");
        text = Port().Replace(text, "<port>");
        text = NodePort().Replace(ClusterIP().Replace(text, "<clusterIP>"), "<nodePort>");
        text = ServiceTable().Replace(text, static table => Gap().Replace(table.Value, "   "));
        text = LongTime().Replace(Time().Replace(text, "<time>"), "<time>");
        text = Version().Replace(text, "$1<version>");
        text = Progress().Replace(text, "");
        text = PodName().Replace(text, "$1-<pod>");
        return Age().Replace(text, "<age>");
    }

    [GeneratedRegex("[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}")]
    private static partial Regex Uid();

    [GeneratedRegex("(?<=X509SHA256=)[0-9a-f]{64}")]
    private static partial Regex Fingerprint();

    /// <summary>A JSON Web Token.</summary>
    [GeneratedRegex(@"\beyJ[\w-]+\.[\w-]+\.[\w-]+")]
    private static partial Regex Token();

    /// <summary>Random suffixes of file names and of objects that kubectl creates.</summary>
    [GeneratedRegex("(?<=(?:LIVE|MERGED|kubectl-edit|kube-api-access|node-debugger-[a-z]+)-)[a-z0-9]+")]
    private static partial Regex RandomSuffix();

    [GeneratedRegex("(?<=127.0.0.1:)[0-9]+")]
    private static partial Regex Port();

    /// <summary>The server chooses none of the first 256 addresses while others are free.</summary>
    [GeneratedRegex(@"\b10\.96\.[1-9][0-9]*\.[0-9]+")]
    private static partial Regex ClusterIP();

    [GeneratedRegex(@"\b3[0-2][0-9]{3}(?=/TCP)")]
    private static partial Regex NodePort();

    /// <summary>The widths of its columns depend on the addresses.</summary>
    [GeneratedRegex(@"^NAME +TYPE +CLUSTER-IP.*\n(?:.* (?:ClusterIP|NodePort|LoadBalancer|ExternalName) .*\n)+",
        RegexOptions.Multiline)]
    private static partial Regex ServiceTable();

    [GeneratedRegex(" {3,}")]
    private static partial Regex Gap();

    [GeneratedRegex("\"?20[0-9]{2}-[0-9]{2}-[0-9]{2}[T ][0-9:.]+(?:Z| \\+0000 UTC)\"?")]
    private static partial Regex Time();

    /// <summary>The time format of "kubectl describe".</summary>
    [GeneratedRegex("[A-Z][a-z]{2}, [0-9]{2} [A-Z][a-z]{2} 20[0-9]{2} [0-9:]+ \\+0000")]
    private static partial Regex LongTime();

    [GeneratedRegex("(resourceVersion\"?: \"?)[0-9]+")]
    private static partial Regex Version();

    /// <summary>What "kubectl rollout status" shows on the way depends on the moments at which it looks.</summary>
    [GeneratedRegex(
        "^Waiting for .*\n(?=(?s:.*) (?:successfully rolled out|roll out complete))", RegexOptions.Multiline)]
    private static partial Regex Progress();

    /// <summary>Names that controllers give to pods: the hash of their template stays.</summary>
    [GeneratedRegex("([a-z]+-[bcdf0-9ghjklmnpqrstvwxz]{8,10})-[bcdfghjklmnpqrstvwxz2456789]{5}\\b")]
    private static partial Regex PodName();

    [GeneratedRegex("(?<=^| )[0-9]+s *(?=$|  )", RegexOptions.Multiline)]
    private static partial Regex Age();
}
