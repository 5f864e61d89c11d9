using System.Security.Cryptography;
using Keelson.Bench.Load.Commands;
using Keelson.Bench.Load.Driving;
using Keelson.Chaos.Clients;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Reporting;

namespace Keelson.Chaos.Targets;

/// <summary>A cluster under test.</summary>
internal interface ITarget
{
    string Name { get; }

    /// <summary>The members' names. Faults and leaders refer to positions in this list.</summary>
    IReadOnlyList<string> Members { get; }

    /// <summary>Starts or reaches it, and tells the report what it is.</summary>
    Task OpenAsync(RunRecord run, CancellationToken stopping);

    /// <summary>Removes what the run has left. It is called even if opening failed.</summary>
    /// <exception cref="IOException">The message names what is still there.</exception>
    Task CloseAsync(RunRecord run);

    /// <summary>Whether a member answers a linearizable read.</summary>
    /// <exception cref="Servers.MemberEndedException">It has exited on its own.</exception>
    Task<bool> ServesAsync(int member);

    /// <summary>Null if no member says that it leads.</summary>
    Task<int?> FindLeaderAsync();

    IEnumerable<FaultRecipe> ListFaults(ChaosOptions options, RunClock clock);

    IChaosWorkload CreateWorkload(ChaosOptions options, RunClock clock, Stretch stretch);

    /// <summary>Examines the members once more, after the last fault.</summary>
    Task ExamineAsync() => Task.CompletedTask;
}

/// <summary>A cluster that somebody else runs, and others use meanwhile.</summary>
internal interface IAttachedTarget : ITarget, ILoadTarget
{
    int DefaultKeys { get; }

    /// <summary>Set before it is opened for a benchmark.</summary>
    WriteBudget? Budget { get; set; }

    /// <summary>The seed has no part in it, so that two runs never share their keys.</summary>
    static string NewName() => $"keelson-verify-{RandomNumberGenerator.GetHexString(12, lowercase: true)}";

    /// <summary>Null if the run has created nothing.</summary>
    Leftovers? FindLeftovers();

    void Disconnect();

    async Task ITarget.CloseAsync(RunRecord run)
    {
        Leftovers? left = FindLeftovers();
        try
        {
            if (left is not null)
            {
                Console.WriteLine($"removing {left.Name}");
                await Polling.UntilAsync("nothing is left", left.RemoveAsync, TimeSpan.FromMinutes(1));
                run.Note(left.Removed);
            }
        }
        catch (TimeoutException failure)
        {
            throw new IOException($"{left!.Name} may be left ({failure.Message}). {left.Advice}", failure);
        }
        finally
        {
            Disconnect();
        }
    }
}

/// <summary>What a run has created in somebody else's cluster.</summary>
/// <param name="RemoveAsync">Makes one attempt, and returns whether nothing is left.</param>
/// <param name="Removed">The report's note after that.</param>
/// <param name="Advice">How the user can remove it if the run cannot.</param>
internal sealed record Leftovers(
    string Name, Func<CancellationToken, Task<bool>> RemoveAsync, string Removed, string Advice);
