namespace Keelson.Simulation.ControlPlane;

/// <summary>Something that users want of the cluster, and what the cluster promises about it.</summary>
internal interface IScenario
{
    /// <summary>What the users do, while programs and the network fail.</summary>
    Task RunAsync();

    /// <summary>Sees each change as the store commits it.</summary>
    void Observe(ObjectChange change);

    /// <summary>What is not as the users want it when nothing fails any more; null if all is.</summary>
    Task<string?> FindUnfinishedAsync();
}
