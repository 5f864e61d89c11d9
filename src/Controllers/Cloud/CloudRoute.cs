using System.Net;

namespace Keelson.Controllers.Cloud;

/// <summary>A route to the pods of a node.</summary>
/// <param name="Pods">One of its podCIDRs.</param>
/// <param name="Gateway">Its internal address of that family.</param>
public sealed record CloudRoute(string Node, IPNetwork Pods, IPAddress Gateway);
