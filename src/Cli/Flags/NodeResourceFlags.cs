using Keelson.Hosting.Nodes;
using Keelson.NodeAgent;
using Keelson.Objects;

namespace Keelson.Cli.Flags;

/// <summary>What a node offers to pods, and when it evicts them. The names are the kubelet's.</summary>
internal sealed class NodeResourceFlags
{
    private const string Thresholds = "thresholds such as memory.available<100Mi,nodefs.available<10%";

    private readonly Option<string[]> _labels = Items(
        "--node-labels", "Labels of the node, such as disk=ssd,rack=3.", NodeRegistration.ParseLabel);

    private readonly Option<string[]> _taints = Items(
        "--register-with-taints", "Taints of a new node, such as gpu=true:NoSchedule.", NodeRegistration.ParseTaint);

    private readonly Option<int> _pods = Define.Flag<int>("--max-pods", "Number of pods that the node can run.")
        .WithDefault(MachineDescription.DefaultPodsMax).Between(1, int.MaxValue, "a positive number");

    private readonly Option<string[]> _system = Items(
        "--system-reserved",
        "Resources kept for the system, such as cpu=500m,memory=1Gi,ephemeral-storage=5Gi,pid=1000.",
        NodeRegistration.ParseReservation);

    private readonly Option<string[]> _own = Items(
        "--kube-reserved", "Resources kept for Keelson and the container runtime.", NodeRegistration.ParseReservation);

    private readonly Option<long> _processes =
        Define.Flag<long>("--pod-max-pids", "Processes and threads in each pod; -1 for any number.")
            .WithDefault(-1L).Between(-1, int.MaxValue, "a positive number, or -1");

    private readonly Option<string> _hard = Define.Text(
        "--eviction-hard", "", "Eviction thresholds, such as memory.available<100Mi. Empty disables eviction.")
        .Accepting(NodePreflight.IsEvictionValid, Thresholds);

    private readonly Option<string> _soft =
        Define.Text("--eviction-soft", "", "Eviction thresholds that must hold for their grace period.")
            .Accepting(NodePreflight.IsEvictionValid, Thresholds);

    private readonly Option<string> _periods = Define.Text(
        "--eviction-soft-grace-period", "", "Grace period of each soft threshold, such as memory.available=1m30s.");

    private readonly Option<int> _podGrace = Define.Flag<int>(
        "--eviction-max-pod-grace-period",
        "Seconds that a pod gets to stop when a soft threshold evicts it; -1 for its own grace period.")
        .WithDefault(0).Between(int.MinValue, int.MaxValue, "a number of seconds");

    /// <param name="isServer">Whether eviction has the kubelet's default. Otherwise it is off.</param>
    public NodeResourceFlags(bool isServer)
    {
        _hard.WithDefault(isServer ? MachineSettings.ServerEviction : "");
        ValidateTogether(_soft, _periods, static (soft, periods) =>
            new() { EvictionSoft = string.Join(',', soft), EvictionSoftGrace = string.Join(',', periods) });
        ValidateTogether(_system, _own, static (system, own) => Define.FindError(() => Sum([.. system, .. own])) is null
            ? new() { Reserved = Sum([.. system, .. own]) }
            : null);
    }

    public void AddTo(Command command) => command.AddFlags(
        HelpGroup.Node, _labels, _taints, _pods, _system, _own, _processes, _hard, _soft, _periods, _podGrace);

    public MachineNodeOptions Read(ParseResult flags, MachineNodeOptions options) => options with
    {
        Labels = flags.ReadList(_labels).Select(NodeRegistration.ParseLabel).Reverse()
            .DistinctBy(static label => label.Key).ToDictionary(),
        Taints =
        [
            .. flags.ReadList(_taints).Select(NodeRegistration.ParseTaint)
                .DistinctBy(static taint => (taint.Key, taint.Effect)),
        ],
        PodsMax = flags.GetValue(_pods),
        Settings = options.Settings with
        {
            Reserved = Sum([.. flags.ReadList(_system), .. flags.ReadList(_own)]),
            PodProcessesMax = Math.Max(flags.GetValue(_processes), 0),
            EvictionHard = flags.GetRequiredValue(_hard),
            EvictionSoft = flags.GetRequiredValue(_soft),
            EvictionSoftGrace = flags.GetRequiredValue(_periods),
            EvictionPodGraceMax = TimeSpan.FromSeconds(flags.GetValue(_podGrace)),
        },
    };

    private static Option<string[]> Items<T>(string name, string description, Func<string, T> parse) =>
        Define.Flag<string[]>(name, description).Checking(item => Define.FindError(() => parse(item)));

    private static Dictionary<string, Quantity> Sum(string[] reservations) => reservations
        .Select(NodeRegistration.ParseReservation).GroupBy(static pair => pair.Key, static pair => pair.Value)
        .ToDictionary(static same => same.Key, static same => same.Aggregate(Quantity.Add));

    /// <summary>The first of two flags that is given reports for both.</summary>
    private static void ValidateTogether(Option first, Option second, Func<string[], string[], NodeSettings?> read)
    {
        void Validate(OptionResult result)
        {
            // Tokens are read because an invalid value would throw.
            (string[] one, string[] other) = (result.GetResult(first).ReadList(), result.GetResult(second).ReadList());
            if (result.Option == (one.Length > 0 ? first : second) && !result.Errors.Any()
                && read(one, other) is { } settings && NodePreflight.FindError(settings) is { } error)
            {
                result.AddError($"{result.Option.Name}: {error}");
            }
        }

        first.Validators.Add(Validate);
        second.Validators.Add(Validate);
    }
}
