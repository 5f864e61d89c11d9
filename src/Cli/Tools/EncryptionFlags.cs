using System.CommandLine;
using Keelson.ApiServer.Encryption;

namespace Keelson.Cli.Tools;

/// <summary>Encryption at rest, by the flags of kube-apiserver.</summary>
internal static class EncryptionFlags
{
    public const string FileFlag = "--encryption-provider-config";
    public const string ReloadFlag = "--encryption-provider-config-automatic-reload";

    private static readonly Option<string?> File = new(FileFlag)
    {
        Description = "Which objects are encrypted in the store, and with which keys: an EncryptionConfiguration.",
    };

    private static readonly Option<bool> Reloads = new(ReloadFlag)
    {
        Description = "Changes of that file take effect without a restart.",
    };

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
