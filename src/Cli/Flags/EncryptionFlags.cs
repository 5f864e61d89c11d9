using System.CommandLine;
using Keelson.ApiServer.Encryption;
using Keelson.Hosting.Flags;

namespace Keelson.Cli.Flags;

/// <summary>Encryption at rest, by the flags of kube-apiserver.</summary>
internal static class EncryptionFlags
{
    public const string FileFlag = "--encryption-provider-config";
    public const string ReloadFlag = "--encryption-provider-config-automatic-reload";

    private static readonly Option<string?> File = Define.Flag<string?>(
        FileFlag, "Which objects are encrypted in the store, and with which keys: an EncryptionConfiguration.")
        .Shared(FlagSharing.ComparedFile, isReloaded: static flags => FlagLine.IsTrue(flags, ReloadFlag));

    private static readonly Option<bool> Reloads = Define.Flag<bool>(
        ReloadFlag, "Changes of that file take effect without a restart.")
        .Shared(FlagSharing.ComparedValue);

    public static void AddTo(Command command)
    {
        Array.ForEach<Option>([File, Reloads], command.Options.Add);
        command.Validators.Add(static flags =>
        {
            if (flags.GetResult(File) is null && flags.GetResult(Reloads) is { Implicit: false } given
                && given.Tokens.All(static word => !bool.TryParse(word.Value, out bool isOn) || isOn))
            {
                flags.AddError($"{ReloadFlag} needs {FileFlag}");
            }
        });
    }

    /// <summary>Null if nothing is encrypted.</summary>
    public static EncryptionOptions? Read(ParseResult flags) =>
        flags.GetValue(File) is { } path ? new(Path.GetFullPath(path)) { Reloads = flags.GetValue(Reloads) } : null;
}
