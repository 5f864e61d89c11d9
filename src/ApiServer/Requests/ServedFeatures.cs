namespace Keelson.ApiServer.Requests;

/// <summary>The features that a server serves. They follow the cluster while the server runs.</summary>
internal sealed class ServedFeatures(FeatureSet first)
{
    private volatile FeatureSet _current = first;

    public FeatureSet Current { get => _current; set => _current = value; }
}
