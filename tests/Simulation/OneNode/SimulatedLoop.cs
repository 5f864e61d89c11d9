using Keelson.Simulation.World;
using Keelson.Store.Host.Threads;

namespace Keelson.Simulation.OneNode;

/// <summary>A loop of the engine, run by the simulation.</summary>
internal sealed class SimulatedLoop(SimulatedActor actor, Action started) : ILoop
{
    public void Start()
    {
        started();
        actor.Start();
    }

    public void Wake() => actor.Wake();

    public void Dispose() => actor.Dispose();
}
