using System.Net;
using System.Text;
using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Client;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.NodeAgent.Checks;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Machines.Checks;

/// <summary>
/// Tries what users need of a master, with real objects that run nothing. Each master uses a name of its own, so its
/// next check deletes what a killed one has left. Only one call of each method may run at a time.
/// </summary>
internal sealed class MasterChecks(ApiClient client, string master, TimeProvider time)
{
    public const string Label = "keelson/check";

    private readonly string _name = NameOf(master);

    /// <summary>The name of a master's objects.</summary>
    public static string NameOf(string master) =>
        $"{WellKnown.CheckPrefix}{Hash64.Compute(Encoding.UTF8.GetBytes(master)):x16}";

    /// <summary>Writes an object, reads it, and waits for its event.</summary>
    public async Task<CheckResult> TryApiAsync() => await TryAsync(
        CheckKinds.Write,
        new Lease { Metadata = CreateMetadata() },
        "a watch did not show a write",
        async (created, end) =>
        {
            created.Spec.HolderIdentity = master;
            string first = created.Metadata.ResourceVersion;
            string version = (await client.UpdateAsync(created, end)).Metadata.ResourceVersion;
            Lease read = await client.GetAsync<Lease>(WellKnown.CheckNamespace, _name, end);
            if (read.Metadata.ResourceVersion != version)
            {
                throw new IOException("a read did not show a write that had succeeded");
            }

            await WaitForAsync<Lease>(first, lease => lease.Metadata.ResourceVersion == version, end);
        });

    /// <summary>Sees whether a pod would be admitted, and whether controllers and scheduler act.</summary>
    public Task<CheckResult[]> TryWorkAsync(ClusterSettings cluster) => Task.WhenAll(
        new AdmissionCheck(client, _name, CreateTemplate, time).RunAsync(),
        TryRolesAsync(),
        cluster.HasControllers
            ? TryControllersAsync()
            : Task.FromResult(CheckResult.Skip(CheckKinds.Controllers, $"{FlagNames.DisableControllers} is set")),
        cluster.HasScheduler
            ? TrySchedulerAsync()
            : Task.FromResult(CheckResult.Skip(CheckKinds.Scheduler, $"{FlagNames.DisableScheduler} is set")));

    /// <summary>A policy or a quota that refuses an object has decided so, and that is no failure.</summary>
    public static bool IsRefusal(ApiException exception) =>
        (HttpStatusCode)exception.Code is >= HttpStatusCode.BadRequest and < HttpStatusCode.TooManyRequests;

    private ObjectMeta CreateMetadata() => new() { Namespace = WellKnown.CheckNamespace, Name = _name };

    /// <summary>No node has the label, so the pod is never started, and no autoscaler makes a node for it.</summary>
    private PodSpec CreateSpec() => new()
    {
        NodeSelector = new() { [WellKnown.HostnameLabel] = _name },
        AutomountServiceAccountToken = false,
        SecurityContext = new() { RunAsNonRoot = true, SeccompProfile = new() { Type = "RuntimeDefault" } },
        Containers =
        [
            new()
            {
                Name = "check",
                Image = "keelson.invalid/never-pulled:1",
                SecurityContext = new() { AllowPrivilegeEscalation = false, Capabilities = new() { Drop = ["ALL"] } },
            },
        ],
    };

    private PodTemplateSpec CreateTemplate() =>
        new() { Metadata = new() { Labels = new() { [Label] = _name } }, Spec = CreateSpec() };

    private async Task<CheckResult> TryRolesAsync()
    {
        (CheckResult? result, QueryFailure? error) =
            await TimedQuery.RunAsync(CheckPages.Patience, time, end => DefaultRoles.CheckAsync(client, end));
        return result ?? CheckResult.Skip(CheckKinds.Roles, error!.Text);
    }

    private Task<CheckResult> TryControllersAsync()
    {
        PodTemplateSpec template = CreateTemplate();
        var set = new ReplicaSet
        {
            Metadata = CreateMetadata(),
            Spec = { Replicas = 0, Selector = new() { MatchLabels = template.Metadata.Labels }, Template = template },
        };
        return TryAsync(
            CheckKinds.Controllers,
            set,
            "a new ReplicaSet got no status",
            (created, end) => WaitForAsync<ReplicaSet>(
                created.Metadata.ResourceVersion, static now => now.Status.ObservedGeneration > 0, end));
    }

    private Task<CheckResult> TrySchedulerAsync() => TryAsync(
        CheckKinds.Scheduler,
        new Pod { Metadata = CreateMetadata(), Spec = CreateSpec() },
        "a new pod got no decision",
        (created, end) => WaitForAsync<Pod>(
            created.Metadata.ResourceVersion,
            static now => now.Status.Conditions?.Exists(static each => each.Type == "PodScheduled") == true,
            end));

    /// <summary>Creates an object, uses it, and deletes it.</summary>
    /// <param name="silence">What it means if <paramref name="use"/> does not end.</param>
    private async Task<CheckResult> TryAsync<T>(
        string kind, T value, string silence, Func<T, CancellationToken, Task> use)
        where T : KubernetesObject, IDescribedKind
    {
        bool isCreated = false;
        (CheckResult? result, QueryFailure? error) = await TimedQuery.RunAsync(CheckPages.Patience, time, async end =>
        {
            try
            {
                await DeleteAsync(client, value, end);
                T created = await client.CreateAsync(value, end);
                isCreated = true;
                await use(created, end);
                return CheckResult.Of(kind, "", error: null);
            }
            catch (ApiException exception) when (IsRefusal(exception))
            {
                return CheckResult.Skip(kind, exception.Message);
            }
        });
        // A creation that timed out may have succeeded. The next check deletes what this one cannot.
        await TimedQuery.RunAsync(CheckPages.Patience / 3, time, end => DeleteAsync(client, value, end));
        return result ?? (isCreated, error!.Kind) switch
        {
            (true, FailureKind.TimedOut) =>
                CheckResult.Of(kind, "", $"{silence} in {CheckPages.Patience.TotalSeconds} s"),
            (false, _) when kind != CheckKinds.Write =>
                CheckResult.Skip(kind, $"its object could not be created: {error.Text}"),
            _ => CheckResult.Of(kind, "", error.Text),
        };
    }

    /// <returns>Whether the object existed.</returns>
    public static async Task<bool> DeleteAsync(ApiClient client, KubernetesObject value, CancellationToken end)
    {
        try
        {
            await client.DeleteAsync(value, new DeleteOptions { GracePeriodSeconds = 0 }, end);
            return true;
        }
        catch (ApiException exception) when (exception.IsNotFound)
        {
            return false;
        }
    }

    private async Task WaitForAsync<T>(string afterVersion, Func<T, bool> isDone, CancellationToken end)
        where T : KubernetesObject, IDescribedKind
    {
        var own = new ListOptions { FieldSelector = $"metadata.name={_name}", ResourceVersion = afterVersion };
        while (!await client.WatchAsync<T>(WellKnown.CheckNamespace, own, end)
            .AnyAsync(change => change.Type == WatchEventType.Modified && isDone(change.Object), end))
        {
            await Task.Delay(RetryDelays.AfterFailure, time, end);
        }
    }
}
