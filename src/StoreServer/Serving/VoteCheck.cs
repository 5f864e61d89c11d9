using Keelson.Base.Tasks;
using Keelson.Store;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Repairs;

namespace Keelson.StoreServer.Serving;

/// <summary>Finds out whether a voter would help to commit a write now. That it responds does not show it.</summary>
internal sealed class VoteCheck(MemberEngine member, DiskHealth disk, TimeProvider time)
{
    private const string Stalled = "its disk does not respond";

    /// <summary>Each of two steps gets this long, and both together less than a caller's usual three seconds.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>Null if the vote counts.</summary>
    public async Task<string?> FindObstacleAsync()
    {
        if (!member.IsServing || member.Running is not { IsOutvoted: false } replica)
        {
            return member.IsRepairing ? "it is repairing its data" : "its member is stopping, or has failed";
        }

        if (disk.IsStalled || disk.IsFull)
        {
            return disk.IsStalled ? Stalled : "its disk is full";
        }

        if (replica.Status.Leader.Value == 0)
        {
            return "it knows no leader";
        }

        // The read ends once this member has all that the leader has committed.
        Task<StoreError> read = replica.ReadAsync().AsTask();
        await read.WaitAtMost(Patience, time);
        if (!read.IsCompleted || await read != StoreError.None)
        {
            return "it is behind the leader";
        }

        return await HaveCallsReturnedAsync() ? null : Stalled;
    }

    /// <summary>A stall is declared only after seconds, so this waits for the calls that the disk has now.</summary>
    private async Task<bool> HaveCallsReturnedAsync()
    {
        long started = time.GetTimestamp();
        while (disk.Calls.LongestWait > time.GetElapsedTime(started))
        {
            if (time.GetElapsedTime(started) > Patience)
            {
                return false;
            }

            await Task.Delay(RetryDelays.WithinRequest, time);
        }

        return true;
    }
}
