using Keelson.ApiServer.Access.Options;

namespace Keelson.Cli.Flags;

/// <summary>A proxy in front of an API server that names users in headers, by the flags of kube-apiserver.</summary>
internal static class RequestHeaderFlags
{
    private static readonly Option<string?> CAFile = Define.File(
        "--requestheader-client-ca-file", "CA bundle for verifying an authenticating proxy.")
        .Shared(FlagSharing.ComparedFile);

    private static readonly Option<string[]> Names = Define.Flag<string[]>(
        "--requestheader-allowed-names", "Common names allowed in the proxy's certificate.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string[]> Users = Define.Flag<string[]>(
        "--requestheader-username-headers", "Headers with the user name, such as X-Remote-User.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string[]> Uids = Define.Flag<string[]>(
        "--requestheader-uid-headers", "Headers with the user's UID, such as X-Remote-Uid.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string[]> Groups = Define.Flag<string[]>(
        "--requestheader-group-headers", "Headers with the user's groups, such as X-Remote-Group.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string[]> Extras = Define.Flag<string[]>(
        "--requestheader-extra-headers-prefix", "Header prefixes for extra user info, such as X-Remote-Extra-.")
        .Shared(FlagSharing.ComparedValue);

    public static Option[] All => [CAFile, Names, Users, Uids, Groups, Extras];

    /// <summary>Without allowed names, kube-apiserver trusts every certificate from the CA.</summary>
    public static string? Validate(CommandResult flags) =>
        flags.FindGiven(All) is not null && Array.Find<Option>(
            [CAFile, Names, Users],
            option => flags.GetResult(option).ReadList() is [])
            is { } missing
            ? $"an authenticating proxy needs {missing.Name} too"
            : null;

    public static RequestHeaderOptions? Read(ParseResult flags) => flags.GetValue(CAFile) is not { } file ? null
        : new(file, flags.ReadList(Names), flags.ReadList(Users))
        {
            UidHeaders = flags.ReadList(Uids),
            GroupHeaders = flags.ReadList(Groups),
            ExtraPrefixes = flags.ReadList(Extras),
        };
}
