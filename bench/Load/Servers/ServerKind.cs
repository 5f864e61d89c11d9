namespace Keelson.Bench.Load.Servers;

/// <summary>Which program to run and how to call it; both take etcd's flags.</summary>
/// <param name="Name">As in reports.</param>
/// <param name="Arguments">The arguments that come before the common flags.</param>
internal sealed record ServerKind(string Name, string Program, IReadOnlyList<string> Arguments)
{
    /// <summary>The scheme of peer URLs: https if the flags name peer certificates.</summary>
    public string PeerScheme =>
        Arguments.Any(flag => flag is "--peer-auto-tls" or "--peer-cert-file") ? "https" : "http";

    /// <summary>
    /// "etcd", "keelson", or "name=path" for another build of either; flags may follow the path. A name that begins
    /// with "keelson" is one of ours and gets its command.
    /// </summary>
    public static ServerKind Parse(string text, bool mustExist)
    {
        string[] parts = text.Split('=', 2);
        string name = parts[0];
        bool ours = name.StartsWith("keelson", StringComparison.Ordinal);
        string[] words = parts[^1].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        string program = parts.Length == 2 ? words[0] : ours ? "out/keelson/keelson" : ".peers/bin/etcd";
        if (mustExist && !File.Exists(program))
        {
            string how = ours ? "make build" : "eng/peers.sh";
            throw new FileNotFoundException($"{program} does not exist; `{how}` makes it", program);
        }

        IEnumerable<string> command = ours ? ["store"] : [];
        return new ServerKind(name, Path.GetFullPath(program), [.. command, .. words.Skip(1)]);
    }
}
