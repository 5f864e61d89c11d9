using System.Text;
using Keelson.Base;
using Keelson.Etcd;
using Keelson.Hosting;
using Keelson.Hosting.Local;
using Keelson.Hosting.Text;
using static Keelson.Machines.Membership.StoreCalls;

namespace Keelson.Machines.Keys;

/// <summary>
/// Keeps a master from serving if it has missed a rotation of the Secrets' key, as one does whose disk was reverted. It
/// would read no Secret, would write Secrets with a key that the other masters may have dropped or with none, and would
/// replace good backups with some that lack the key. Only a person can know that the key is lost for good.
/// </summary>
internal sealed class MissedKey(IKeyValueStore store, string directory, HostContext context)
{
    public const string Topic = "secrets-key";

    private static readonly KeyBounds Secrets = KeyBounds.Prefix("/registry/secrets/"u8.ToArray());

    /// <summary>Returns when the master may serve. Its member of the store keeps voting meanwhile.</summary>
    public async Task WaitAsync(CancellationToken stop)
    {
        var troubles = new Troubles(directory, context.Warnings.WriteLine);
        Trouble? reported = null;
        string? failure = null;
        while (true)
        {
            try
            {
                if (await FindLatestKeyAsync(stop) is not { } key || SecretsKeyFile.Has(directory, key)
                    || File.Exists(ConsentPathOf(key)))
                {
                    troubles.Clear(Topic);
                    return;
                }

                var trouble = new Trouble(
                    Topic,
                    $"this master does not serve, because it lacks the key {key} with which the Secrets are encrypted",
                    "take the line of that key from another master or a backup, and make it the first provider in "
                    + $"{SecretsKeyFile.PathIn(directory)}, or copy the whole file if there is none; this master then "
                    + "continues by itself. If the key is lost for good, give these Secrets up with "
                    + $"`{ShellLine.Of("touch", ConsentPathOf(key))}`");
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
    }

    private string ConsentPathOf(string key) => Path.Combine(directory, $"lost-secrets-key-{key}");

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
