namespace Keelson.Hosting.Flags;

/// <summary>A flag that applies to the whole cluster.</summary>
/// <param name="IsReloaded">Given all flags, whether the server reloads this flag's file when it changes.</param>
internal sealed record SharedFlag(string Name, FlagSharing Sharing, Predicate<FlagSet>? IsReloaded = null)
{
    /// <summary>Given this flag's file, the files that it names and that masters compare too. Null for none.</summary>
    public Func<string, IEnumerable<string>>? ListNamedFiles { get; init; }

    public bool IsOptional => IsCompared || Sharing is FlagSharing.Optional;

    /// <summary>A client may reach any master, so all must authenticate, authorize, audit and encrypt alike.</summary>
    public bool IsCompared => NeedsLocalFile || Sharing is FlagSharing.ComparedValue;

    public bool NeedsLocalFile => Sharing is FlagSharing.ComparedFile or FlagSharing.ComparedKubeconfig;

    public string ReadComparedText(string value) => Sharing switch
    {
        FlagSharing.ComparedFile => File.ReadAllText(value),
        FlagSharing.ComparedKubeconfig => "",
        _ => value,
    };

    /// <summary>The contents of the files that this flag's file names. One that is missing counts as empty.</summary>
    public string ReadNamedText(string value)
    {
        try
        {
            return string.Join(
                '\0', ListNamedFiles!(value).Select(static path => File.Exists(path) ? File.ReadAllText(path) : ""));
        }
        catch (FormatException)
        {
            // The server reports that when it reads the file.
            return "";
        }
    }
}
