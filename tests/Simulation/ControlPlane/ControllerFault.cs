namespace Keelson.Simulation.ControlPlane;

/// <summary>A planted fault of the controllers, which the simulation has to find.</summary>
public enum ControllerFault
{
    None,

    /// <summary>They do not wait until their caches show what they have written.</summary>
    OwnWritesIgnored,

    /// <summary>Their writes carry no fencing term.</summary>
    FenceLeftOut,

    /// <summary>They recognise owners by their names alone.</summary>
    OwnerNotCompared,

    /// <summary>They overwrite a status unconditionally, even after another instance has become leader.</summary>
    StaleStatus,

    /// <summary>They ignore the pods that a disruption budget lists as evicted.</summary>
    EvictionsOverlooked,

    /// <summary>The scheduler does not see which devices the claims have.</summary>
    AllocationsOverlooked,

    /// <summary>They take autonomous nodes for ordinary ones.</summary>
    AutonomyOverlooked,
}
