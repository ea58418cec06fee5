using Coordination.Api.Grains;
using Coordination.Api.Json;
using Coordination.Api.Local;
using Coordination.Api.Unary;
using Coordination.Partitioning.Requests;

namespace Coordination.Api.Calls;

/// <summary>What binding a method takes.</summary>
internal sealed record CallSetup(
    CallBoundary Boundary, CallMetrics Metrics, UnaryCatalog Catalog, LocalMethods Local, GrainMethods Grains, HttpRoutes Routes,
    EtcdServiceOptions Options);
