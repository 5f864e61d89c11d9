using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Admission;

/// <summary>Calls the admission plugins in order; the first refusal ends the write.</summary>
internal sealed class AdmissionChain(IReadOnlyList<IAdmissionPlugin> plugins)
{
    public async ValueTask<StatusError?> MutateAsync(AdmissionRequest request)
    {
        foreach (IAdmissionPlugin plugin in plugins)
        {
            KubernetesObject given = request.Value;
            if (await plugin.MutateAsync(request) is { } refusal)
            {
                return refusal;
            }

            if (!ReferenceEquals(request.Value, given))
            {
                ObjectDefaults.Apply(request.Value, request.Write.Features);
            }
        }

        return null;
    }

    public async ValueTask<StatusError?> PrepareAsync(AdmissionRequest request)
    {
        for (int index = 0; index < plugins.Count; index++)
        {
            if (await plugins[index].PrepareAsync(request) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    public async ValueTask<StatusError?> ValidateAsync(AdmissionRequest request)
    {
        foreach (IAdmissionPlugin plugin in plugins)
        {
            if (await plugin.ValidateAsync(request) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    public void Abandon(AdmissionRequest request)
    {
        for (int index = 0; index < plugins.Count; index++)
        {
            plugins[index].Abandon(request);
        }
    }
}
