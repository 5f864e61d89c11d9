using Keelson.Machines.Plans;

namespace Keelson.Tools.Rollouts;

/// <summary>What a command wants to give all machines.</summary>
internal interface IGivenRelease
{
    /// <param name="empty">Has the ID, the servers and the timeout.</param>
    /// <param name="last">The plan that is replaced.</param>
    Release Complete(Release empty, StoredPlan last);

    /// <summary>Lines for the person who has to agree.</summary>
    IEnumerable<string> Describe();

    bool IsSameAs(Release release);

    /// <summary>Puts its files where the machines fetch them.</summary>
    /// <exception cref="IOException">One has changed since it was read.</exception>
    void Publish();
}
