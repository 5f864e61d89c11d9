using Keelson.Tools.Rollouts;

namespace Keelson.Cli.Flags;

/// <summary>The flags that say how an upgrade or a change of settings goes from machine to machine.</summary>
internal sealed class PaceFlags
{
    private readonly Option<string> _timeout =
        Define.Text("--timeout", "5m", "How long a machine may take to work again, and a new problem may last.")
            .AcceptingDuration(static time => time is { TotalSeconds: >= 10, TotalDays: <= 1 }, "from 10s to 24h");

    private readonly Option<string> _soak =
        Define.Text("--soak", "30s", "How long each turn has to be without a new problem.")
            .AcceptingDuration(IsUpToADay, UpToADay);

    private readonly Option<string> _watch =
        Define.Text("--watch", "1h", "How long after the last machine a failure still rolls all back.")
            .AcceptingDuration(IsUpToADay, UpToADay);

    private readonly Option<string?> _first =
        Define.Flag<string?>("--first", "The node that goes alone before the other nodes.");

    private static string UpToADay => "from 0s to 24h";

    public void AddTo(Command command) => Array.ForEach<Option>([_first, _soak, _timeout, _watch], command.Add);

    public RolloutPace Read(ParseResult flags) => new(
        flags.ReadDuration(_timeout), flags.ReadDuration(_soak), flags.ReadDuration(_watch), flags.GetValue(_first));

    private static bool IsUpToADay(TimeSpan time) => time is { Ticks: >= 0, TotalDays: <= 1 };
}
