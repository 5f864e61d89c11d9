namespace Keelson.Simulation.ControlPlane;

/// <summary>A workload that users run on the cluster, and the guarantees that must hold for it.</summary>
internal interface IScenario
{
    /// <summary>What the users do, while programs and the network fail.</summary>
    Task RunAsync();

    /// <summary>Sees each change as the store commits it.</summary>
    void Observe(ObjectChange change);

    /// <summary>Describes what has not reached its desired state after the faults; null if everything has.</summary>
    Task<string?> FindUnfinishedAsync();
}
