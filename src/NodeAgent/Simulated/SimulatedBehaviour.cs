using Keelson.Base.Input;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Simulated;

/// <summary>
/// How a simulated container behaves, by annotations of its pod. Without any it starts at once, is ready, runs for ever
/// and ends at once when it is asked to; an init container ends at once, and one of a Job after a second.
/// </summary>
/// <remarks>
/// The annotations are <c>simulated.keelson/run-for</c> and so on, for all containers of the pod, or
/// <c>main.simulated.keelson/run-for</c> for the one with the name main. Durations are written as in Go: 1m30s.
/// </remarks>
internal sealed record SimulatedBehaviour
{
    private const string Prefix = "simulated.keelson/";

    /// <summary>start-after: how long the container takes to start.</summary>
    public TimeSpan StartAfter { get; init; }

    /// <summary>run-for: when the container ends by itself; null for never.</summary>
    public TimeSpan? RunFor { get; init; }

    /// <summary>exit-code: the code with which the container ends by itself.</summary>
    public int ExitCode { get; init; }

    /// <summary>stop-after: how long the container takes to end when it is asked to.</summary>
    public TimeSpan StopAfter { get; init; }

    /// <summary>ready-after: until then startup and readiness probes fail.</summary>
    public TimeSpan ReadyAfter { get; init; }

    /// <summary>fail-after: from then on liveness and readiness probes fail; null for never.</summary>
    public TimeSpan? FailAfter { get; init; }

    /// <summary>start-error: why the runtime cannot start it; empty if it can.</summary>
    public string StartError { get; init; } = "";

    /// <summary>cpu: how many processors the container seems to keep busy.</summary>
    public Quantity Cpu { get; init; }

    /// <summary>memory: how much the container seems to use.</summary>
    public Quantity Memory { get; init; }

    /// <summary>An annotation that cannot be read counts as missing.</summary>
    public static SimulatedBehaviour Of(
        IReadOnlyDictionary<string, string> annotations, string container, string? type)
    {
        string Text(string name) => annotations.GetValueOrDefault($"{container}.{Prefix}{name}")
            ?? annotations.GetValueOrDefault(Prefix + name, "");
        TimeSpan? Time(string name) => DurationText.Parse(Text(name));
        return new SimulatedBehaviour
        {
            StartAfter = Time("start-after") ?? default,
            RunFor = Time("run-for") ?? type switch
            {
                ContainerLabels.Init => TimeSpan.Zero,
                ContainerLabels.Task => TimeSpan.FromSeconds(1),
                _ => null,
            },
            ExitCode = int.TryParse(Text("exit-code"), CultureInfo.InvariantCulture, out int code) ? code : 0,
            StopAfter = Time("stop-after") ?? default,
            ReadyAfter = Time("ready-after") ?? default,
            FailAfter = Time("fail-after"),
            StartError = Text("start-error"),
            Cpu = AmountOf(Text("cpu")),
            Memory = AmountOf(Text("memory")),
        };
    }

    private static Quantity AmountOf(string text)
    {
        try
        {
            return text.Length == 0 ? default : Quantity.Parse(text);
        }
        catch (FormatException)
        {
            return default;
        }
    }
}
