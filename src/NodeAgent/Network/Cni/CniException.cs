namespace Keelson.NodeAgent.Network.Cni;

/// <summary>Why a call of the plugin fails.</summary>
internal sealed class CniException(CniErrorCode code, string message) : Exception(message)
{
    public CniErrorCode Code => code;
}
