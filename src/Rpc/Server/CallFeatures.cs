using Microsoft.AspNetCore.Http.Features;

namespace Keelson.Rpc.Server;

/// <summary>
/// The features that every gRPC call uses. They are looked up once for a stream object, which serves many calls: in
/// native code each lookup is a generic virtual call.
/// </summary>
internal sealed class CallFeatures(IFeatureCollection features)
{
    public IRequestBodyPipeFeature RequestBody { get; } = features.GetRequiredFeature<IRequestBodyPipeFeature>();

    public IHttpResponseFeature Response { get; } = features.GetRequiredFeature<IHttpResponseFeature>();

    public IHttpResponseBodyFeature ResponseBody { get; } = features.GetRequiredFeature<IHttpResponseBodyFeature>();

    public IHttpResponseTrailersFeature Trailers { get; } = features.GetRequiredFeature<IHttpResponseTrailersFeature>();

    public IHttpRequestLifetimeFeature Lifetime { get; } = features.GetRequiredFeature<IHttpRequestLifetimeFeature>();
}
