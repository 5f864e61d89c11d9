using System.Text;
using Keelson.Base;
using Keelson.Etcd;
using Keelson.Hosting;
using Keelson.Hosting.Local;
using static Keelson.Machines.Membership.StoreCalls;

namespace Keelson.Machines.Keys;

/// <summary>
/// Keeps a master from serving if it has missed a rotation of the Secrets' key, as one does whose disk was reverted. It
/// would read no Secret, and would write Secrets with a key that the other masters may have dropped.
/// </summary>
/// <param name="isAlone">Whether the cluster has no other master, so that nobody could give it the key.</param>
internal sealed class MissedKey(IKeyValueStore store, string directory, Func<Task<bool>> isAlone, HostContext context)
{
    public const string Topic = "secrets-key";

    /// <summary>If no master serves by then, all may lack the key. The other objects are still of use.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private static readonly KeyBounds Secrets = KeyBounds.Prefix("/registry/secrets/"u8.ToArray());

    /// <summary>Returns when the master may serve. Its member of the store keeps voting meanwhile.</summary>
    public async Task WaitAsync(CancellationToken stop)
    {
        var troubles = new Troubles(directory, context.Warnings.WriteLine);
        Trouble? reported = null;
        string? failure = null;
        long served = context.Time.GetTimestamp();
        while (true)
        {
            try
            {
                if (await FindLatestKeyAsync(stop) is not { } key || SecretsKeyFile.Has(directory, key)
                    || await isAlone() || await IsHopelessAsync())
                {
                    troubles.Clear(Topic);
                    return;
                }

                var trouble = new Trouble(
                    Topic,
                    $"this master does not serve, because it lacks the key {key} with which the Secrets are encrypted",
                    $"keep a copy of {SecretsKeyFile.PathIn(directory)}, and replace it with the file of a master that "
                    + "has that key; this master then continues by itself");
                if (trouble != reported)
                {
                    troubles.Report(Topic, reported = trouble);
                    await context.Warnings.WriteLineAsync($"{trouble.Text}: {trouble.Advice}".AsMemory(), stop);
                }
            }
            catch (IOException exception)
            {
                if (failure != exception.Message)
                {
                    failure = exception.Message;
                    await context.Warnings.WriteLineAsync($"waiting for the store: {failure}".AsMemory(), stop);
                }
            }

            await Task.Delay(RetryDelays.AfterFailure, context.Time, stop);
        }

        async Task<bool> IsHopelessAsync()
        {
            if (reported is null || (await MasterNames.ListServingAsync(store)).Any())
            {
                served = context.Time.GetTimestamp();
            }

            return context.Time.GetElapsedTime(served) > Patience;
        }
    }

    /// <summary>The name of the masters' own key in the Secret that was written last; null if it has none.</summary>
    private async Task<string?> FindLatestKeyAsync(CancellationToken stop)
    {
        var latest = new RangeCommand(Secrets)
        {
            SortTarget = RangeRequest.Types.SortTarget.Mod,
            SortOrder = RangeRequest.Types.SortOrder.Descend,
            Limit = 1,
            KeysOnly = true,
        };
        using RangeReply names = Require(await store.RangeAsync(latest, stop));
        if (names.Values.Select(static each => each.Key.ToArray()).FirstOrDefault() is not { } name)
        {
            return null;
        }

        var read = new RangeCommand(KeyBounds.Single(name)) { Revision = names.Header.Revision };
        using RangeReply secret = Require(await store.RangeAsync(read, stop));
        return SecretsKeyFile.KeyOf(Encoding.Latin1.GetString(secret.Values.Single().Value.Span));
    }
}
