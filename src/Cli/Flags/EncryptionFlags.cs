using Keelson.ApiServer.Encryption;

namespace Keelson.Cli.Flags;

/// <summary>Encryption at rest, by the flags of kube-apiserver.</summary>
internal static class EncryptionFlags
{
    public const string ReloadFlag = "--encryption-provider-config-automatic-reload";

    private static readonly Option<string?> File = Define.File(
        FlagNames.EncryptionFile, "EncryptionConfiguration file for encryption at rest.")
        .Shared(FlagSharing.ComparedFile, isReloaded: static flags => flags.IsOn(ReloadFlag));

    private static readonly Option<bool> Reloads = Define.Flag<bool>(
        ReloadFlag, "Reload the encryption configuration when it changes.")
        .Shared(FlagSharing.ComparedValue);

    public static void AddTo(Command command)
    {
        command.AddFlags(HelpGroup.Store, File, Reloads);
        command.AddCheck(static flags =>
            flags.GetResult(File) is null && flags.GetResult(Reloads) is { Implicit: false } given
            && given.Tokens.All(static word => !bool.TryParse(word.Value, out bool isOn) || isOn)
                ? $"{ReloadFlag} needs {FlagNames.EncryptionFile}"
                : null);
    }

    /// <summary>Null if nothing is encrypted.</summary>
    public static EncryptionOptions? Read(ParseResult flags) =>
        flags.GetValue(File) is { } path ? new(Path.GetFullPath(path)) { Reloads = flags.GetValue(Reloads) } : null;
}
