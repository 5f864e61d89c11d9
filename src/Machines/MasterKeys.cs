using Keelson.Base;
using Keelson.Base.Tasks;
using Keelson.Client;
using Keelson.Etcd;
using Keelson.Hosting;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Machines.Keys;
using Keelson.Machines.Membership;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;
using Keelson.Objects.CoreV1;
using Keelson.Rpc.Server;
using Keelson.StoreServer;
using Microsoft.Extensions.Logging;

namespace Keelson.Machines;

/// <summary>Follows rotations of keys, and leads the one that turns the encryption of Secrets on.</summary>
internal sealed class MasterKeys(ControlPlaneOptions options, IKeyValueStore store, HostContext context)
{
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Enough for the first encryption of a small cluster. A larger one finishes in the background.</summary>
    private static readonly TimeSpan StartDelayMax = TimeSpan.FromSeconds(10);

    private readonly ILogger _logger = context.LoggerOf("Master");

    /// <summary>Completes when the encryption is on, or will not be soon.</summary>
    private readonly TaskCompletionSource _decided = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private string? _lastReason;

    /// <summary>Null with an external store.</summary>
    public StoreNode? Member { get; init; }

    private string Directory => options.DataDirectory;

    private bool WantsEncryption => options.EncryptsSecrets || options.EncryptsSecretsByDefault;

    /// <summary>A new cluster has no other master yet, and must not store a single Secret in plain text.</summary>
    public static void PrepareNewCluster(ControlPlaneOptions options)
    {
        string directory = options.DataDirectory;
        // A master that has only lost its store gets it back from the others, which would lack a key made here.
        bool isNew = options is { HasJoined: false, ExternalStore: null } && !OwnFiles.HasStore(directory)
            && OwnFiles.ListPeerUrls(directory).Length == 0;
        if ((options.EncryptsSecrets || options.EncryptsSecretsByDefault) && isNew
            && !SecretsKeyFile.Encrypts(directory))
        {
            SecretsKeyFile.Write(directory, [SecretsKeyFile.CreateProvider(), SecretsKeyFile.Plain]);
        }
    }

    /// <summary>Runs until it is cancelled.</summary>
    /// <param name="reload">Makes the running master use its files.</param>
    public Task RunAsync(ApiClient admin, Func<Task> reload, CancellationToken stop)
    {
        var loops = new ServerLoops(context.Time, _logger, stop);
        var follower = new RotationFollower(new(store), Directory, options.Name, reload, context.Time)
        {
            HasMember = Member is not null,
        };
        StaleSecrets? stale = Member is null ? null : new(Directory, Member, context.Time);
        return Task.WhenAll(
            loops.RunAsync(follower.RunAsync),
            stale is null ? Task.CompletedTask : loops.RunAsync(stale.RunAsync),
            WantsEncryption ? loops.RunAsync(end => EncryptAsync(admin, end)) : Task.CompletedTask);
    }

    /// <summary>
    /// No machine can join during a rotation, and scripts ask for a token as soon as the first master is ready. So a
    /// master that is alone turns the encryption on as part of its start.
    /// </summary>
    public async Task WaitForFirstEncryptionAsync()
    {
        if (WantsEncryption && !options.HasJoined && !SecretsKeyFile.Encrypts(Directory)
            && OwnFiles.ListPeerUrls(Directory).Length == 0)
        {
            // After a timeout, the encryption goes on in the background.
            await _decided.Task.WaitAsync(StartDelayMax).IgnoreFailure();
        }
    }

    /// <summary>Also finishes what a crash has interrupted.</summary>
    private async Task EncryptAsync(ApiClient admin, CancellationToken stop)
    {
        await Task.Yield();
        while (true)
        {
            try
            {
                string? awaited = await TryEncryptAsync(admin, stop);
                _logger.Recovered(nameof(MasterLogMessages.SecretsNotEncrypted));
                if (awaited is null)
                {
                    return;
                }

                if (awaited != _lastReason)
                {
                    _logger.EncryptionWaits(_lastReason = awaited);
                }
            }
            catch (Exception exception) when (exception is IOException || ApiException.IsFailedRequest(exception))
            {
                _logger.SecretsNotEncrypted(exception.Message.Split('\n')[0]);
            }
            finally
            {
                _decided.TrySetResult();
            }

            await Task.Delay(RetryDelays.WithoutEvent, context.Time, stop);
        }
    }

    /// <returns>Null if Secrets are encrypted; otherwise an obstacle that will pass by itself.</returns>
    /// <exception cref="IOException">An obstacle needs an operator.</exception>
    private async Task<string?> TryEncryptAsync(ApiClient admin, CancellationToken stop)
    {
        var plans = new RotationStore(store);
        var wait = new RotationWait(context with { Output = TextWriter.Null }, TimeSpan.FromMinutes(1), stop);
        bool isUnderWay = (await plans.ReadAsync(stop)).Plan?.Kind == RotationKind.SecretsKey;
        if (!isUnderWay && !SecretsKeyFile.Encrypts(Directory) && !options.EncryptsSecrets
            && await FindPassingObstacleAsync(admin, wait) is { } obstacle)
        {
            return obstacle;
        }

        // The file is read again, since another master may have done it all meanwhile.
        if (isUnderWay || !SecretsKeyFile.Encrypts(Directory))
        {
            await new KeyRotation(plans, wait, Directory)
            {
                Connect = () => admin,
                ListMasters = () => MasterNames.ListAsync(Directory, store, context.Time),
            }.RunAsync(RotationKind.SecretsKey);
        }

        return null;
    }

    /// <summary>Nobody has asked for this rotation, so it begins only if it can end, and breaks nothing.</summary>
    /// <inheritdoc cref="TryEncryptAsync" path="/exception"/>
    private async Task<string?> FindPassingObstacleAsync(ApiClient admin, RotationWait wait)
    {
        if ((await new RolloutStore(store, PlanKind.Upgrade).ReadAsync(wait.Stop)).Plan is { MayGoBack: true })
        {
            return "an upgrade is under way";
        }

        if (options.Address is not null)
        {
            var survey = new MachineSurvey(Directory, SurveyTimeout, context.Time)
            {
                IsInside = true,
                AsksNode = static _ => false,
            };
            if (EncryptionRule.FindObstacle(await survey.RunAsync().WaitAsync(wait.Stop)) is { } obstacle)
            {
                throw new IOException(obstacle);
            }
        }

        // A webhook or a policy that refuses one Secret would leave the rotation stuck, and no machine could join.
        await new SecretRewrite(admin, wait with { Timeout = TimeSpan.Zero }) { IsDryRun = true }
            .RunAsync("", static _ => true);
        Secret[] tokens =
            EncryptionRule.FindMasterTokens(await new JoinTokens(admin).ListAsync(), context.Time.GetUtcNow());
        if (Array.Find(tokens, static token => JoinTokens.EndOf(token) is null) is { } lasting)
        {
            throw new IOException(
                "a master could still join without the key, with a token that never expires: run "
                + $"`keelson token delete {JoinTokens.TextOf(lasting, "token-id")}`");
        }

        return tokens.Length > 0 ? $"a master may join without the key until {tokens.Max(JoinTokens.EndOf):u}" : null;
    }
}
