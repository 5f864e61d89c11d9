namespace Keelson.Simulation.ControlPlane;

/// <summary>A planted fault of the controllers, which the simulation has to find.</summary>
public enum ControllerFault
{
    None,

    /// <summary>They do not wait until their caches show what they have written.</summary>
    OwnWritesIgnored,

    /// <summary>Their writes do not say in which term they were decided.</summary>
    FenceLeftOut,

    /// <summary>They recognise owners by their names alone.</summary>
    OwnerNotCompared,

    /// <summary>They write a status over whatever is there by now, also when others lead.</summary>
    StaleStatus,

    /// <summary>They do not see which pods a disruption budget says were evicted.</summary>
    EvictionsOverlooked,
}
