using Keelson.Simulation.Checking;
using Keelson.Simulation.Model;
using Keelson.Simulation.World;

namespace Keelson.Simulation.OneNode;

/// <summary>
/// Random operations for all clients of a run. A model that runs alongside helps to generate meaningful ones.
/// </summary>
internal sealed class ClientLoad(SimulatedWorld world, CallHistory history, Distribution think)
{
    private readonly EtcdModel _model = new();
    private readonly OperationGenerator _generator = new(world.RandomOf("workload"), GeneratorOptions.InProcess);

    public CallHistory History => history;

    public Distribution ThinkTime => think;

    /// <summary>No further calls begin.</summary>
    public bool IsOver { get; set; }

    public Operation Next()
    {
        while (true)
        {
            Operation next = Prepare(_generator.Next(_model));
            if (IsAllowed(next))
            {
                _model.Apply(next);
                return next;
            }

            _model.Apply(next);
        }
    }

    /// <summary>The server raises a short TTL before it proposes the grant.</summary>
    private static Operation Prepare(Operation operation) => operation is Operation.LeaseGrant grant
        ? grant with { TtlSeconds = Math.Max(grant.TtlSeconds, EtcdModel.TtlSecondsMin) }
        : operation;

    /// <summary>
    /// Operations that pass the server's validation. CORRUPT alarms are excluded, because they would end all further
    /// writes.
    /// </summary>
    private static bool IsAllowed(Operation operation) => operation switch
    {
        Operation.AdvanceTime or Operation.LeaseTimeToLive or Operation.LeaseLeases => false,
        Operation.Alarm alarm => alarm.Type != AlarmType.Corrupt,
        Operation.LeaseGrant grant => grant.TtlSeconds <= EtcdModel.TtlSecondsMax,
        _ => RequestRules.Check(operation) == EtcdError.None,
    };
}
