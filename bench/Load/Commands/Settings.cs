using System.CommandLine;
using System.Numerics;
using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Load.Transport;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Bench.Load.Commands;

/// <summary>The options that all commands share, and their values.</summary>
internal sealed class Settings
{
    private readonly Option<int> _keyBytes = Number("--key-bytes", 48, "the size of a key", KeySpace.KeyBytesMin);
    private readonly Option<int> _valueBytes = Number("--value-bytes", 256, "the size of a value", sizeof(long));
    private readonly Option<int> _keys = Number("--keys", 0, "keys in the store (0: as the case needs)");
    private readonly Option<int> _rounds = Number("--rounds", 0, "of each server (0: five, or one if attached)");
    private readonly Option<double> _seconds = Number("--seconds", 3.0, "the length of a round", 0.1);
    private readonly Option<double> _warmUp = Number("--warmup-seconds", 2.0, "load before each round");
    private readonly Option<string> _shape =
        new("--shape") { DefaultValueFactory = _ => "4x16", Description = "connections x calls in flight on each" };

    private readonly Option<long> _warmUpOperations = new("--warmup-operations")
    {
        DefaultValueFactory = _ => 200_000,
        Description = "warming up ends after so many, too (a million: the log recycles its files by then)",
    };

    private readonly Option<Route> _through = new("--through")
    {
        Description = "the members of a cluster that clients connect to",
    };

    private readonly Option<ClientKind> _client = new("--client")
    {
        Description = "lean: only calls, in few writes; go: the frames of etcd's Go client",
    };

    private readonly Option<int> _missed = new("--missed")
    {
        Description = "puts that a follower misses before it catches up (0: 300,000)",
    };

    private readonly Option<bool> _traced = new("--traced")
    {
        Description = "count durable writes with strace, and system calls with perf",
    };

    private readonly Option<double> _rate = Number("--rate", 0.0, "calls per second, or a curve's end (0: saturate)");

    /// <summary>The options that mean nothing for a server that somebody else runs.</summary>
    public Option[] OfLaunched => [_through, _missed, _traced];

    public void AddTo(Command command)
    {
        Option[] all =
        [
            _keyBytes, _valueBytes, _keys, _shape, _rounds, _seconds, _warmUp, _warmUpOperations, _rate, _through,
            _client, _missed, _traced,
        ];
        foreach (Option option in all)
        {
            command.Options.Add(option);
        }
    }

    public Values Read(ParseResult line, IReadOnlyList<ServerKind> kinds, string dataRoot, BenchResults results)
    {
        string shape = line.GetRequiredValue(_shape);
        return new Values
        {
            Kinds = kinds,
            DataRoot = dataRoot,
            Results = results,
            KeyBytes = line.GetValue(_keyBytes),
            ValueBytes = line.GetValue(_valueBytes),
            Keys = line.GetValue(_keys),
            Shape = Shape.TryParse(shape, out Shape parsed)
                ? parsed
                : throw new ArgumentException($"\"{shape}\" is not a shape such as 4x16"),
            Rounds = line.GetValue(_rounds) is > 0 and var rounds ? rounds
                : kinds.Count > 0 ? Comparison.RoundsForVerdictMin : 1,
            Seconds = line.GetValue(_seconds),
            WarmUpSeconds = line.GetValue(_warmUp),
            WarmUpOperations = line.GetValue(_warmUpOperations),
            Rate = line.GetValue(_rate),
            Through = line.GetValue(_through),
            Client = line.GetValue(_client),
            Missed = line.GetValue(_missed),
            IsUntraced = !line.GetValue(_traced),
        };
    }

    /// <summary>An option that refuses numbers below <paramref name="least"/>.</summary>
    public static Option<T> Number<T>(string name, T otherwise, string description, T least = default)
        where T : struct, INumber<T> => new(name)
        {
            Description = description,
            DefaultValueFactory = _ => otherwise,
            CustomParser = result =>
            {
                if (!T.TryParse(result.Tokens[0].Value, null, out T value) || !T.IsFinite(value) || value < least)
                {
                    result.AddError($"{name}: expected a number of at least {least}, found {result.Tokens[0].Value}");
                }

                return value;
            },
        };
}
