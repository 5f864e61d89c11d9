namespace Keelson.ApiServer.Access.Options;

/// <summary>A webhook that answers TokenReviews or SubjectAccessReviews.</summary>
/// <param name="Kubeconfig">The file that says where it is.</param>
/// <param name="Version">The API version of the reviews: "v1" or "v1beta1".</param>
/// <param name="AcceptedFor">How long a positive response is cached.</param>
/// <param name="RefusedFor">How long other responses are cached.</param>
public sealed record ReviewWebhookOptions(string Kubeconfig, string Version, TimeSpan AcceptedFor, TimeSpan RefusedFor);
