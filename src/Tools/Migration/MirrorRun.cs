using Keelson.Base;
using Keelson.Base.Tasks;
using Keelson.EtcdServer.Mirroring;
using Keelson.Hosting.Stores;

namespace Keelson.Tools.Migration;

/// <summary>A mirror between two servers that goes on after lost connections.</summary>
internal sealed class MirrorRun(ServerAddress source, ServerAddress target, MirrorOptions options)
{
    /// <summary>How long the last changes may take after the mirror was told to stop.</summary>
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(30);

    /// <summary>How often to poll for changes to users: servers send no notification.</summary>
    private static readonly TimeSpan UsersInterval = TimeSpan.FromSeconds(2);

    private readonly HashSet<string> _added = [];
    private string _printed = "";

    /// <summary>Whether the target gets the source's users and roles, too.</summary>
    public bool CopiesUsers { get; init; }

    /// <summary>Runs until <paramref name="stop"/> completes and what the source had then is at the target.</summary>
    /// <exception cref="IOException">The mirror cannot go on, or the target may lack changes.</exception>
    public async Task<MirrorProgress> RunAsync(Task stop)
    {
        Task expiry = ExpireAsync(stop);
        while (true)
        {
            using var giveUp = new CancellationTokenSource();
            Task<MirrorProgress> attempt = TryAsync(stop, giveUp.Token);
            if (await Task.WhenAny(attempt, expiry) == expiry)
            {
                await giveUp.CancelAsync();
            }

            try
            {
                return await attempt;
            }
            catch (MirrorException exception) when (exception.IsTransient && !expiry.IsCompleted)
            {
                await PrintOnceAsync(exception.Message);
            }
            catch (Exception exception) when (expiry.IsCompleted
                && exception is OperationCanceledException or MirrorException)
            {
                throw new IOException(
                    $"{target} may lack the last changes: {(_printed.Length > 0 ? _printed : exception.Message)}. "
                    + "Start the same command again while both servers run: it resumes where it stopped",
                    exception);
            }

            await Task.Delay(RetryDelays.AfterFailure, options.Time);
        }
    }

    private async Task<MirrorProgress> TryAsync(Task stop, CancellationToken cancellationToken)
    {
        using ServerConnection from = await source.ConnectAsync(cancellationToken);
        using ServerConnection to = await target.ConnectAsync(cancellationToken);
        var keys = new KeyMirror(from.Client, to.Client, options);
        return CopiesUsers
            ? await FollowUsersAsync(
                new UserMirror(new UserCalls(from, "source"), new UserCalls(to, "target"), target.Self),
                end => keys.RunAsync(stop, end),
                cancellationToken)
            : await keys.RunAsync(stop, cancellationToken);
    }

    /// <summary>Copies users before, during and after the mirror of the keys.</summary>
    private async Task<MirrorProgress> FollowUsersAsync(
        UserMirror users, Func<CancellationToken, Task<MirrorProgress>> start, CancellationToken cancellationToken)
    {
        await CopyUsersAsync(users);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<MirrorProgress> keys = start(end.Token);
        try
        {
            while (await Task.WhenAny(keys, Task.Delay(UsersInterval, options.Time, CancellationToken.None)) != keys)
            {
                await CopyUsersAsync(users);
            }

            MirrorProgress reached = await keys;
            await CopyUsersAsync(users);
            return reached;
        }
        finally
        {
            await end.CancelAsync();
            // The copy of the keys was awaited above, or is cancelled because of another failure.
            await keys.IgnoreFailure();
        }
    }

    private async Task CopyUsersAsync(UserMirror users)
    {
        await users.CopyAsync(async user =>
        {
            // Report each user once, however many attempts it takes.
            if (_added.Add(user))
            {
                await Console.Error.WriteLineAsync(
                    $"new user {user}: set the password at {target} with `etcdctl user passwd {user}`");
            }
        });
        _added.Clear();
    }

    private async Task ExpireAsync(Task stop)
    {
        await stop;
        await Task.Delay(DrainTimeout, options.Time);
    }

    /// <summary>Prints a persisting reason only once.</summary>
    private async Task PrintOnceAsync(string reason)
    {
        if (_printed != reason)
        {
            _printed = reason;
            await Console.Error.WriteLineAsync($"{reason}; retrying");
        }
    }
}
