using Keelson.Client;
using Keelson.Hosting.Local;
using Keelson.NodeAgent.Checks;
using Keelson.Objects;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Machines.Checks;

/// <summary>Sees whether the API would take the objects that every application has. It writes nothing.</summary>
/// <param name="name">Of those objects.</param>
/// <param name="createPod">Makes the template of a pod that never runs.</param>
internal sealed class AdmissionCheck(ApiClient client, string name, Func<PodTemplateSpec> createPod, TimeProvider time)
{
    /// <summary>Most webhooks leave kube-system alone, so this is tried where users' objects are.</summary>
    private const string Namespace = "default";

    /// <summary>One webhook often stops several kinds, so only the first failure is reported.</summary>
    public async Task<CheckResult> RunAsync()
    {
        CheckResult[] results = await Task.WhenAll(CreateSamples().Select(TryAsync));
        if (Array.Find(results, static each => each.Outcome == CheckOutcome.Failed) is { } failure)
        {
            return failure;
        }

        // If these reads fail, the check of the API says so.
        (CheckResult? webhook, _) = await TimedQuery.RunAsync(CheckPages.Patience / 3, time, FindDeadWebhookAsync);
        return webhook ?? results[0];
    }

    /// <summary>The pod comes first. Only its refusal is reported, since then no application may start.</summary>
    private KubernetesObject[] CreateSamples()
    {
        ObjectMeta CreateMetadata() => new() { Namespace = Namespace, Name = name };
        PodTemplateSpec template = createPod();
        return
        [
            new Pod { Metadata = CreateMetadata(), Spec = createPod().Spec },
            new Deployment
            {
                Metadata = CreateMetadata(),
                Spec = { Selector = new() { MatchLabels = template.Metadata.Labels }, Template = template },
            },
            new Service { Metadata = CreateMetadata(), Spec = new() { Ports = [new() { Port = 80 }] } },
            new ConfigMap { Metadata = CreateMetadata() },
        ];
    }

    private async Task<CheckResult> TryAsync(KubernetesObject sample)
    {
        string noun = sample.Kind.Name;
        var request = new ApiRequest(ApiVerb.Create, sample.Kind)
        {
            Namespace = Namespace,
            Body = sample,
            IsDryRun = true,
        };
        (CheckResult? result, QueryFailure? error) = await TimedQuery.RunAsync(CheckPages.Patience, time, async end =>
        {
            try
            {
                await client.Connection.SendAsync(request, end);
                return CheckResult.Of(CheckKinds.Admission, noun, error: null);
            }
            catch (ApiException exception) when (MasterChecks.IsRefusal(exception))
            {
                return CheckResult.Skip(CheckKinds.Admission, exception.Message);
            }
        });
        return result ?? CheckResult.Of(CheckKinds.Admission, noun, error!.Text);
    }

    /// <summary>The samples cannot cover every kind and namespace that a webhook may be for.</summary>
    private async Task<CheckResult?> FindDeadWebhookAsync(CancellationToken end)
    {
        (string Name, string? Policy, WebhookClientConfig Client)[] hooks =
        [
            .. from each in (await client.ListAsync<ValidatingWebhookConfiguration>("", null, end)).Items
               from hook in each.Webhooks ?? []
               select (hook.Name, hook.FailurePolicy, hook.ClientConfig),
            .. from each in (await client.ListAsync<MutatingWebhookConfiguration>("", null, end)).Items
               from hook in each.Webhooks ?? []
               select (hook.Name, hook.FailurePolicy, hook.ClientConfig),
        ];
        foreach (IGrouping<(string Namespace, string Name), string> same in
            from hook in hooks
            where hook.Policy != "Ignore" && hook.Client.Service is not null
            group hook.Name by (hook.Client.Service!.Namespace, hook.Client.Service.Name))
        {
            Service? service = await client.FindAsync<Service>(same.Key.Namespace, same.Key.Name, end);
            if (service is null || (service.Spec.Type != "ExternalName" && !await client.HasBackendAsync(service, end)))
            {
                string lack = service is null ? "does not exist" : "has no ready pod";
                return CheckResult.Of(
                    CheckKinds.Webhook, same.First(), $"its Service {same.Key.Namespace}/{same.Key.Name} {lack}");
            }
        }

        return null;
    }
}
