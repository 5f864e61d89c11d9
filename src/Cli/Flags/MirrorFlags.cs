using System.Text;
using Keelson.EtcdServer.Mirroring;

namespace Keelson.Cli.Flags;

/// <summary>What to copy into a running server, and what may happen to what is there.</summary>
internal sealed class MirrorFlags
{
    private readonly Option<string> _prefix = Define.Text("--prefix", "", "Copy only keys with this prefix.");

    private readonly Option<string?> _targetPrefix =
        Define.Flag<string?>("--dest-prefix", "Prefix that replaces --prefix at the destination.");

    private readonly Option<bool> _hasNoTargetPrefix =
        Define.Flag<bool>("--no-dest-prefix", "Strip --prefix from keys at the destination.");

    private readonly Option<bool> _replaces = Define.Flag<bool>(
        "--replace", "Overwrite existing keys at the destination, and delete those that the source lacks.");

    private readonly Option<int> _operations = Define.Flag<int>(
        "--max-txn-ops", "Maximum operations per transaction at the destination.")
        .WithDefault(128)
        .Between(2, int.MaxValue, "a number of at least 2");

    public void AddTo(Command command) =>
        command.AddFlags(HelpGroup.Common, _prefix, _targetPrefix, _hasNoTargetPrefix, _replaces, _operations);

    /// <exception cref="IOException">Two flags contradict each other.</exception>
    public MirrorOptions Read(ParseResult flags)
    {
        bool hasNone = flags.GetValue(_hasNoTargetPrefix);
        if (hasNone && flags.GetValue(_targetPrefix) is not null)
        {
            throw new IOException("`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
        }

        string prefix = flags.GetRequiredValue(_prefix);
        string target = hasNone ? "" : flags.GetValue(_targetPrefix) ?? prefix;
        return new MirrorOptions
        {
            Keys = new MirrorKeys(Encoding.UTF8.GetBytes(prefix), Encoding.UTF8.GetBytes(target)),
            Replaces = flags.GetValue(_replaces),
            OperationsMax = flags.GetRequiredValue(_operations),
        };
    }
}
