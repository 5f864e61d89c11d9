using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Transcripts;

/// <summary>Plays scripts of etcdctl and etcdutl against a server.</summary>
internal sealed class ScriptRun : ScriptPlayer
{
    private readonly EtcdApiProcess _server;
    private readonly TranscriptNormalizer _normalizer;

    private ScriptRun(EtcdApiProcess server)
    {
        _server = server;
        _normalizer = new TranscriptNormalizer(server, Folder);
    }

    /// <summary>Returns a script in testdata with what a user sees, normalized.</summary>
    public static string Play(string script, EtcdApiProcess server)
    {
        using var run = new ScriptRun(server);
        return ScriptFile.Play(script, run.Play);
    }

    protected override (string Program, IReadOnlyDictionary<string, string>? Environment) Find(bool isOffline) =>
        isOffline ? (PeerPrograms.Etcdutl, null) : (PeerPrograms.Etcdctl, _server.ClientEnvironment);

    protected override string Normalize(string text) => _normalizer.Normalize(text);

    // Placeholders: {lease-2} is the second granted lease, {member-2} the second added member, {self} the server
    // itself, {peer} its peer URL, and {directory} a temporary directory.
    protected override string Fill(string text) => Fill(
        Fill(text, "lease", _normalizer.Leases), "member", _normalizer.Members)
        .Replace("{self}", _normalizer.Self, StringComparison.Ordinal)
        .Replace("{peer}", _server.PeerEndpoint, StringComparison.Ordinal)
        .Replace("{directory}", Folder, StringComparison.Ordinal);

    private static string Fill(string text, string kind, IReadOnlyList<string> ids)
    {
        for (int index = 0; index < ids.Count; index++)
        {
            string name = string.Create(CultureInfo.InvariantCulture, $"{{{kind}-{index + 1}}}");
            text = text.Replace(name, ids[index], StringComparison.Ordinal);
        }

        return text;
    }
}
